/** `unlimited`: no engine limits its logs or has another log driver. `configured`: at least one does. */
export type EngineLogging = 'unlimited' | 'configured' | 'unknown';

/** Caches whether the engines limit their logs. The first stack that needs the answer asks, and the others wait for it. */
export class EngineLogs {
  private answer: Promise<EngineLogging> | undefined;

  async logging(ask: () => Promise<EngineLogging>): Promise<EngineLogging> {
    this.answer ??= ask().catch(() => 'unknown');
    return this.answer;
  }
}
