// It sends its answer in two parts, and ignores the header Range, as HTTP allows.
require("node:http")
  .createServer((request, response) => {
    response.write("Hello ");
    setTimeout(() => response.end("World"), 100);
  })
  .listen(80);
