import { expect, test } from "vitest";
import { shortenHttp } from "../../../explain/wording/shorten-http.ts";

test.each([
  ["PUT /k HTTP/1.1\r\nHost: a\r\ncontent-length: 1\r\n\r\nv", "PUT /k", "v"],
  ["HTTP/1.1 200 OK\r\nDate: today\r\nX-Term: 3\r\n\r\n", "200 OK", "X-Term: 3"],
  ["HTTP/1.1 200 OK\r\nKeep-Alive: timeout=5\r\n\r\nyes", "200 OK", "yes"],
  ["GET /k?term=3 HTTP/1.1\r\nHost: a\r\n\r\n", "GET /k", "GET /k?term=3 HTTP/1.1"],
  ["SET k\r\nHost: a\r\n\r\n", "SET k", "SET k\r\nHost: a\r\n\r\n"],
])("a quotation leaves out only the name and the routine headers of HTTP: %j", (text, name, shown) => {
  expect(shortenHttp(text, name)).toBe(shown);
});
