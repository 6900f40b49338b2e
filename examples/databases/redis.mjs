import { createRedisServer } from "js-redis-server";

await createRedisServer({ port: 6379 });
