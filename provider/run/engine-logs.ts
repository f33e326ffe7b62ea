/** `unlimited`: no engine limits its logs or has another log driver. `configured`: at least one does. */
export type EngineLogging = 'unlimited' | 'configured' | 'unknown';

/**
 * Caches for one run whether the Docker engines limit their logs, which decides whether services get a log limit
 * (../resources/stack/log-limit.ts). The first stack that needs the answer asks, and the other stacks wait for it.
 */
export class EngineLogs {
  private answer: Promise<EngineLogging> | undefined;

  async logging(ask: () => Promise<EngineLogging>): Promise<EngineLogging> {
    this.answer ??= ask().catch(() => 'unknown');
    return this.answer;
  }
}
