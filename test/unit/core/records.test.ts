import { isRecord, isRecordOrList, ownValue } from '../../../core/records';

test.each([
  { value: { a: 1 }, isARecord: true, hasParts: true },
  { value: {}, isARecord: true, hasParts: true },
  { value: [1], isARecord: false, hasParts: true },
  { value: null, isARecord: false, hasParts: false },
  { value: undefined, isARecord: false, hasParts: false },
  { value: 'text', isARecord: false, hasParts: false },
])('a list is no record, but has parts like one: $value', ({ value, isARecord, hasParts }) => {
  expect([isRecord(value), isRecordOrList(value)]).toEqual([isARecord, hasParts]);
});

test('a record has no inherited keys', () => {
  expect(ownValue({ name: 'web' }, 'name')).toBe('web');
  expect(ownValue({ name: 'web' }, 'constructor')).toBeUndefined();
});
