// An ordinary express server. It knows nothing of Faultline.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import express from "express";

const deposits = existsSync("deposits.log") ? readFileSync("deposits.log", "utf8").split("\n").slice(0, -1) : [];

express()
  .post("/deposit", (request, response) => {
    const key = request.get("Idempotency-Key") ?? crypto.randomUUID();
    if (!deposits.includes(key)) {
      appendFileSync("deposits.log", `${key}\n`, { flush: true });
      deposits.push(key);
      console.log(`the balance is now ${deposits.length}`);
    }
    response.sendStatus(204);
  })
  .get("/balance", (request, response) => response.json(deposits.length))
  .listen(80);
