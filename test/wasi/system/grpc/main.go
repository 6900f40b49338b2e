// Calls gRPC's health service over loopback. The output must be the same on Linux and in the simulator.
package main

import (
	"context"
	"log"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	messages "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

func main() {
	log.SetFlags(0)
	report := func(reply *messages.HealthCheckResponse, err error) { log.Println(reply.GetStatus(), status.Code(err)) }
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	server := grpc.NewServer()
	service := health.NewServer()
	messages.RegisterHealthServer(server, service)
	go server.Serve(listener)

	connection, _ := grpc.Dial(listener.Addr().String(), grpc.WithInsecure(), grpc.WithNoProxy())
	client := messages.NewHealthClient(connection)
	request := &messages.HealthCheckRequest{Service: "store"}
	report(client.Check(context.Background(), request))
	stream, _ := client.Watch(context.Background(), request)
	report(stream.Recv())
	service.SetServingStatus("store", messages.HealthCheckResponse_SERVING)
	report(stream.Recv())
	report(client.Check(context.Background(), request))
	server.Stop()
	report(stream.Recv())
	log.Println("done")
}
