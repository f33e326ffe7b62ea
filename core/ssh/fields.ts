/** Reads the data types of SSH (RFC 4251, section 5). Each method throws a RangeError if the content is truncated. */
export class Fields {
  private at = 0;

  constructor(private readonly content: Buffer) {}

  byte(): number {
    return this.take(1).readUInt8();
  }

  number(): number {
    return this.take(4).readUInt32BE();
  }

  /** Reads a string, which starts with its length. */
  next(): Buffer {
    return this.take(this.number());
  }

  private take(length: number): Buffer {
    if (length > this.content.length - this.at) throw new RangeError('cut off');
    this.at += length;
    return this.content.subarray(this.at - length, this.at);
  }
}
