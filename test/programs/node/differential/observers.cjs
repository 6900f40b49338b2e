const observer = new PerformanceObserver((list) => {
  console.log(list.getEntries().map(({ name }) => name));
  observer.disconnect();
  performance.measure("too late");

  const { port1, port2 } = new MessageChannel();
  const sent = new Map([["a", 1]]);
  port2.postMessage(sent);
  sent.clear();
  port2.postMessage("second");
  port2.close();
  port1.addEventListener("message", ({ data }) => console.log(data.size), { once: true });
  port1.on("message", console.log).on("close", () => console.log("closed"));
});
observer.observe({ entryTypes: ["measure"] });
performance.mark("start");
performance.measure("work", "start");
console.log("measured");
