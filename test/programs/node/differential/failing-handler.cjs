process.stdout.write("a line ");
process.stdout.write("in pieces, and an empty one \n\n");
console.log(require.resolve("fs"), require.resolve.paths("fs"));
try {
  require("node:future");
} catch (error) {
  console.log(error.code);
}
process.on("uncaughtException", (error) => {
  console.log(error.message);
  throw error;
});
setTimeout(() => JSON.parse(""));
