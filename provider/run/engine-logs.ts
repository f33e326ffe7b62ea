/** Caches whether the engines limit their logs. The first stack that needs the answer asks, and the others wait for it. */
export class EngineLogs {
  private answer: Promise<boolean | undefined> | undefined;

  /** Returns true if no engine limits its logs or has another log driver; undefined if that couldn't be found out. */
  async areUnlimited(ask: () => Promise<boolean | undefined>): Promise<boolean | undefined> {
    this.answer ??= ask().catch(() => undefined);
    return this.answer;
  }
}
