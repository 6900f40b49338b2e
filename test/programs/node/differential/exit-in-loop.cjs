const spin = () => process.nextTick(spin);
setTimeout(() => {
  spin();
  for (;;) {
    try {
      console.log("gives up");
      process.exit(4);
    } catch {
      console.log("never");
    }
  }
});
