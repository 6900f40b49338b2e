const http = require("node:http").createServer();
const io = new (require("socket.io").Server)(http, { connectionStateRecovery: {} });
http.listen(process.env.PORT ?? 80, process.env.HOST, () => console.log(http.address().port));

let count = 0;
setInterval(() => io.emit("count", ++count), 250);
