import { parseSince } from '../../../command/services/logs';

const NOW = Date.parse('2026-01-31T12:00:00Z');
const at = (date: string): number => Date.parse(date) / 1000;

test.each([
  ['90s', '2026-01-31T11:58:30Z'],
  ['10m', '2026-01-31T11:50:00Z'],
  ['2h', '2026-01-31T10:00:00Z'],
  ['1d', '2026-01-30T12:00:00Z'],
  ['2026-01-01', '2026-01-01T00:00:00Z'],
  ['2026-01-01T10:00:00Z', '2026-01-01T10:00:00Z'],
])('%s is %s', (text, date) => {
  expect(parseSince(text, NOW)).toBe(at(date));
});

test.each(['yesterday', '10', '-1h', '2026-13-45', ''])('%j is refused, with what can be given', (text) => {
  expect(() => parseSince(text, NOW)).toThrow(/fix: use a duration/);
});
