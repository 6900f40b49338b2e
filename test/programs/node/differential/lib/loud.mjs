console.log("loud runs");
export const count = 7;
