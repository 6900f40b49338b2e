console.log(module.paths.join());

async function main() {
  const source = `import { sep } from "node:path"; export default sep + "é"; export const { url } = import.meta;`;
  const escaped = `data:text/javascript,${encodeURIComponent(source)}`;
  for (const url of [escaped, `data:text/javascript;base64,${Buffer.from(source).toString("base64")}`]) {
    const loaded = await import(url);
    console.log(loaded.default, loaded.url === url, loaded === (await import(url)));
  }
  const plain = "data:text/javascript,export default 1.5";
  console.log((await import(plain)).default);
}

void main();
