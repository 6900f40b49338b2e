/** Joins screenshots to an animated PNG, as described in the third edition of the PNG specification. */
import { crc32, deflateSync, inflateSync } from "node:zlib";

/** @typedef {{ readonly png: Buffer, readonly milliseconds: number }} Frame */

/** The first colour of the palette is transparent, and stands for a pixel that has not changed. */
const MAX_COLOURS = 255;
/** The squared distance below which a colour needs no entry of its own, unless it covers an area. */
const SIMILAR = 120;
const AREA_COLOURS = 48;

/** @param {readonly Frame[]} frames all of the same size */
export function animatedPng(frames) {
  /** @type {{ png: Buffer, milliseconds: number }[]} */
  const distinct = [];
  for (const { png, milliseconds } of frames) {
    const last = distinct.at(-1);
    if (last?.png.equals(png) === true) last.milliseconds += milliseconds;
    else distinct.push({ png, milliseconds });
  }
  const [first] = distinct;
  if (first === undefined) throw new Error("an animation needs a frame");
  const [width, height] = [first.png.readUInt32BE(16), first.png.readUInt32BE(20)];
  const images = distinct.map(({ png }) => pixelsOf(png, width, height));
  const { palette, indexes } = paletteOf(images);
  let sequence = 0;
  const parts = images.flatMap((pixels, place) => {
    // Each row begins with its filter, 0 for none.
    const rows = Buffer.alloc((width + 1) * height);
    const before = images[place - 1];
    pixels.forEach((colour, at) => {
      if (colour !== before?.[at]) rows[at + Math.floor(at / width) + 1] = indexes.get(colour) ?? 0;
    });
    const delay = (distinct[place]?.milliseconds ?? 0) * 0x1_0000 + 1_000;
    const keepAndBlend = Buffer.from([0, 1]);
    const control = chunk("fcTL", words(sequence++, width, height, 0, 0, delay), keepAndBlend);
    const data = deflateSync(rows, { level: 9 });
    return [control, place === 0 ? chunk("IDAT", data) : chunk("fdAT", words(sequence++), data)];
  });
  return Buffer.concat([
    first.png.subarray(0, 8),
    // Eight bits for each pixel, which index the palette.
    chunk("IHDR", words(width, height), Buffer.from([8, 3, 0, 0, 0])),
    // It repeats without end.
    chunk("acTL", words(images.length, 0)),
    chunk("PLTE", Buffer.from([0, ...palette].flatMap(channelsOf))),
    chunk("tRNS", Buffer.from([0])),
    ...parts,
    chunk("IEND"),
  ]);
}

/**
 * Decodes a screenshot into one number for each pixel.
 *
 * @param {Buffer} png
 * @param {number} width
 * @param {number} height
 */
function pixelsOf(png, width, height) {
  const size = { 2: 3, 6: 4 }[png[25] ?? 0];
  if (png[24] !== 8 || size === undefined) throw new Error("a screenshot is not in true colour");
  const packed = [];
  for (let start = 8; start < png.length; start += png.readUInt32BE(start) + 12) {
    if (png.toString("latin1", start + 4, start + 8) === "IDAT")
      packed.push(png.subarray(start + 8, start + 8 + png.readUInt32BE(start)));
  }
  const bytes = inflateSync(Buffer.concat(packed));
  const stride = width * size + 1;
  const pixels = new Uint32Array(width * height);
  for (let y = 0; y < height; y++) {
    const row = y * stride + 1;
    for (let x = 0; x < width * size; x++) {
      const at = row + x;
      const left = x < size ? 0 : (bytes[at - size] ?? 0);
      const corner = x < size ? 0 : (bytes[at - stride - size] ?? 0);
      bytes[at] = (bytes[at] ?? 0) + predicted(bytes[row - 1] ?? 0, left, bytes[at - stride] ?? 0, corner);
    }
    for (let x = 0; x < width; x++) pixels[y * width + x] = bytes.readUIntBE(row + x * size, 3);
  }
  return pixels;
}

/**
 * @param {number} filter
 * @param {number} left
 * @param {number} above
 * @param {number} corner
 */
function predicted(filter, left, above, corner) {
  if (filter < 4) return [0, left, above, (left + above) >> 1][filter] ?? 0;
  const toLeft = Math.abs(above - corner);
  const toAbove = Math.abs(left - corner);
  const toCorner = Math.abs(left + above - 2 * corner);
  return toLeft <= toAbove && toLeft <= toCorner ? left : toAbove <= toCorner ? above : corner;
}

/** Chooses the most frequent colours that differ enough, and gives every colour the nearest. @param {Uint32Array[]} images */
function paletteOf(images) {
  const counts = new Uint32Array(0x100_0000);
  /** @type {number[]} */
  const colours = [];
  for (const pixels of images) {
    for (const colour of pixels) if ((counts[colour] = (counts[colour] ?? 0) + 1) === 1) colours.push(colour);
  }
  colours.sort((one, other) => (counts[other] ?? 0) - (counts[one] ?? 0));
  const palette = colours.slice(0, AREA_COLOURS);
  for (const colour of colours) {
    if (palette.length < MAX_COLOURS && palette.every((known) => distance(known, colour) > SIMILAR))
      palette.push(colour);
  }
  const nearest = (/** @type {number} */ colour) => {
    const distances = palette.map((known) => distance(known, colour));
    return distances.indexOf(Math.min(...distances)) + 1;
  };
  return { palette, indexes: new Map(colours.map((colour) => [colour, nearest(colour)])) };
}

/** @param {number} colour */
function channelsOf(colour) {
  return [colour >> 16, (colour >> 8) & 255, colour & 255];
}

/**
 * @param {number} one
 * @param {number} other
 */
function distance(one, other) {
  const others = channelsOf(other);
  return channelsOf(one).reduce((sum, value, place) => sum + (value - (others[place] ?? 0)) ** 2, 0);
}

/**
 * @param {string} name
 * @param {readonly Buffer[]} parts
 */
function chunk(name, ...parts) {
  const content = Buffer.concat([Buffer.from(name), ...parts]);
  return Buffer.concat([words(content.length - 4), content, words(crc32(content))]);
}

/** @param {readonly number[]} values */
function words(...values) {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [place, value] of values.entries()) bytes.writeUInt32BE(value, 4 * place);
  return bytes;
}
