/** Returns the code of the error that an action throws. */
exports.codeOf = (action) => {
  try {
    action();
    return "no error";
  } catch ({ code }) {
    return code;
  }
};
