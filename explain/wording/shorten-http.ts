const HTTP_VERSION = /^HTTP\/1\.[01] | HTTP\/1\.[01]$/;
/** The headers that libraries add by themselves. Any other may carry a server's data, such as a term. */
const ROUTINE_HEADER =
  /^(host|date|connection|keep-alive|user-agent|accept-encoding|content-(length|type)|x-content-type-options):/i;
const END_OF_HEAD = "\r\n\r\n";

/** Returns what an HTTP message says beyond its name and the routine headers. Any other text is returned as it is. */
export function shortenHttp(text: string, name: unknown): string {
  const end = text.indexOf(END_OF_HEAD);
  const [start = "", ...headers] = text.slice(0, end).split("\r\n");
  if (end < 0 || !HTTP_VERSION.test(start)) return text;
  const head = headers.filter((header) => !ROUTINE_HEADER.test(header));
  if (start.replace(HTTP_VERSION, "") !== name) head.unshift(start);
  return [head.join("\r\n"), text.slice(end + END_OF_HEAD.length)].filter((part) => part !== "").join(END_OF_HEAD);
}
