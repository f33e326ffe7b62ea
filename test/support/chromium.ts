import { chromium, type Browser } from 'playwright-core';
import { needs } from './needs';

const CHROMIUM = process.env.CHROMIUM ?? '/usr/bin/chromium';
needs(CHROMIUM);

/** Starts Chromium with options that let it run as root and prevent background traffic. */
export async function startChromium(): Promise<Browser> {
  return chromium.launch({
    executablePath: CHROMIUM,
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
    ],
  });
}
