import * as fs from 'node:fs';
import { MAX_BYTES, MAX_TEXT_BYTES, tooLarge } from './input-limits';

/** Why a file can't be read; `failure` continues a sentence that starts with the file's name. */
export interface Unread {
  failure: string;
  kind?: 'missing' | 'folder' | 'too large';
}

/** A file's text, or why it can't be read. */
export type Read = { text: string } | Unread;

/** A file's content, or why it can't be read. */
export type ReadBytes = { bytes: Buffer } | Unread;

/** Reads a text file. @param most maximum size in bytes */
export function readText(file: string, most = MAX_BYTES): Read {
  const read = readBytes(file, most);
  if ('failure' in read) return read;
  return decodeText(read.bytes);
}

/** Reads a text file that the caller can't do without. @throws Error that names the file */
export function requireText(file: string): string {
  const read = readText(file);
  if ('failure' in read) throw new Error(`${file}: ${read.failure}`);
  return read.text;
}

/** Turns bytes in UTF-8 into text, without a byte-order mark. */
export function decodeText(bytes: Uint8Array): Read {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    // No text has this character, but UTF-16 and binary data are full of it.
    return text.includes('\0') ? NOT_TEXT : { text };
  } catch {
    return NOT_TEXT;
  }
}

const NOT_TEXT: Unread = { failure: 'not UTF-8 text; save it with that encoding' };

/** Reads a text file that is going to be parsed, for which the limit of size is lower. */
export function readSource(file: string): Read {
  return readText(file, MAX_TEXT_BYTES);
}

/** Reads a file. @param most maximum size in bytes */
export function readBytes(file: string, most = MAX_BYTES): ReadBytes {
  try {
    const chunks: Buffer[] = [];
    let size = 0;
    // Counted while it is read, as a device or a pipe has no size.
    for (const chunk of chunksOf(file)) {
      size += chunk.length;
      if (size > most) return { failure: tooLarge(most), kind: 'too large' };
      chunks.push(chunk);
    }
    return { bytes: Buffer.concat(chunks) };
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    return FAILURES[code] ?? { failure: message };
  }
}

/** Reads a file that the caller can't do without. @throws Error that names the file */
export function requireBytes(file: string): Buffer {
  const read = readBytes(file);
  if ('failure' in read) throw new Error(`${file}: ${read.failure}`);
  return read.bytes;
}

/** Returns true for a file that is neither a folder, nor a device or a pipe. */
export function isRegularFile(file: string): boolean {
  return fs.existsSync(file) && fs.statSync(file).isFile();
}

const CHUNK_BYTES = 64 * 1024;

/** Reads a file of any size piece by piece. @throws Error of the file system */
export function* chunksOf(file: string): Generator<Buffer> {
  const descriptor = fs.openSync(file, 'r');
  try {
    for (;;) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const length = fs.readSync(descriptor, chunk);
      if (length === 0) return;
      yield chunk.subarray(0, length);
    }
  } finally {
    fs.closeSync(descriptor);
  }
}

const FAILURES: Readonly<Record<string, Unread>> = {
  ENOENT: { failure: 'no such file', kind: 'missing' },
  ENOTDIR: { failure: 'no such file', kind: 'missing' },
  EACCES: { failure: 'not readable by this user' },
  EISDIR: { failure: 'a folder, not a file', kind: 'folder' },
};
