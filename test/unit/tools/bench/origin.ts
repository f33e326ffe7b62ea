import { type Origin } from '../../../../tools/bench/figures';

/** Computer and time of the figures in tests. */
export const origin: Origin = {
  date: '2026-01-02',
  processor: 'Some Processor 9',
  cores: 2,
  memoryGigabytes: 16.4,
  kernel: '6.1.0',
  pulumi: 'v3.259.0',
  node: 'v20.20.0',
};
