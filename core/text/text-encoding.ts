/** Decodes text files in UTF-8, or in UTF-16 with a byte-order mark, as Windows PowerShell and Notepad write it. */
import { isUtf8 } from 'node:buffer';

/** A text, and a function that encodes a changed text like the original. */
export interface DecodedText {
  text: string;
  encode(text: string): Buffer;
}

const BYTE_ORDER_MARK = '\uFEFF';

/** Returns undefined if the encoding can't be determined, for example for Windows-1252. */
export function decodeText(bytes: Buffer): DecodedText | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe)
    return bytes.length % 2 === 0 ? utf16(bytes, (content) => content) : undefined;
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return bytes.length % 2 === 0 ? utf16(bytes, swapped) : undefined;
  // UTF-16 without a byte-order mark is also valid UTF-8, but contains zero bytes.
  if (!isUtf8(bytes) || bytes.includes(0)) return undefined;
  const text = bytes.toString('utf8');
  const mark = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK : '';
  return { text: text.slice(mark.length), encode: (changed) => Buffer.from(mark + changed) };
}

/** @param order converts between the file's byte order and little-endian */
function utf16(bytes: Buffer, order: (content: Buffer) => Buffer): DecodedText {
  return {
    text: order(bytes).toString('utf16le').slice(BYTE_ORDER_MARK.length),
    encode: (changed) => order(Buffer.from(BYTE_ORDER_MARK + changed, 'utf16le')),
  };
}

function swapped(content: Buffer): Buffer {
  return Buffer.from(content).swap16();
}
