import { type Finding } from '../../../operations/health/findings';
import { withSplit } from '../../../operations/health/split-encryption';
import { type Health } from '../../../operations/health/verdict';

const finding = (kind: Finding['kind'], service: string): Finding => ({
  severity: 'problem',
  kind,
  services: [service],
  message: '',
});

it('a split of encrypted networks comes first, and replaces only the findings that it explains', () => {
  const split = finding('machine', 'shop_web');
  const others = [finding('service', 'shop_web'), finding('port', 'plain_web')];
  const health = { findings: [finding('port', 'shop_web'), finding('site', 'shop_web'), ...others] } as Health;
  expect(withSplit(health, [split])).toEqual({ isHealthy: false, findings: [split, ...others] });
});
