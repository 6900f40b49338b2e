exports.named = "at first";
exports.change = () => (exports.named = "changed");
exports["comp" + "uted"] = 1;
