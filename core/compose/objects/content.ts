import { isUtf8 } from 'node:buffer';

/** Prefix of binary content: the beginning of a data URL (RFC 2397). */
const BINARY = 'data:;base64,';

/** Data URLs with any media type, as users may write them: `data:text/plain;charset=utf-8;base64,`. */
const DATA_URL = /^data:([\w.+-]+\/[\w.+-]+)?(;[\w.+-]+=[\w.+-]+)*;base64,/;

/** Encodes the content of a config or secret as text, because inputs of Pulumi resources are text. */
export function contentText(bytes: Buffer): string {
  const isText = isUtf8(bytes) && !DATA_URL.test(bytes.toString('utf8'));
  return isText ? bytes.toString('utf8') : `${BINARY}${bytes.toString('base64')}`;
}

/** Decodes the text of `contentText`, or a data URL that the user wrote. */
export function contentBytes(text: string): Buffer {
  const [start] = DATA_URL.exec(text) ?? [];
  return start === undefined ? Buffer.from(text) : Buffer.from(text.slice(start.length), 'base64');
}
