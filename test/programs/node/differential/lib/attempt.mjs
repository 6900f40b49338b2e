/** Imports modules of this folder one after the other, and prints how each ends. */
export async function attempt(...names) {
  for (const name of names) {
    const outcome = await import(`./${name}`).then(
      () => "loads",
      (error) => `${error.name} ${error.code}`,
    );
    console.log(name, outcome);
  }
}
