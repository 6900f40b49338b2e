const aedes = require("aedes");

// Before version 1, the module was the function that creates a broker.
Promise.resolve(aedes.Aedes?.createBroker() ?? aedes()).then((broker) => {
  require("node:net").createServer(broker.handle).listen(1883);
});
