const aedes = require("aedes");

// Before version 1, the module was the function that creates a broker.
Promise.resolve(aedes.Aedes?.createBroker() ?? aedes()).then((broker) => {
  const server = require("node:net").createServer(broker.handle);
  server.listen(process.env.PORT ?? 1883, process.env.HOST, () => console.log(server.address().port));
});
