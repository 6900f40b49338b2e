console.log("rejects");
await Promise.reject(new RangeError("rejected"));
