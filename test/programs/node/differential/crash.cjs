process.once("uncaughtException", (error, origin) => {
  console.log(error.code, origin);
  setTimeout(() => null.field);
});
process.on("exit", (code) => console.log("cleans up with", code));
setTimeout(() => Promise.reject("no error"));
