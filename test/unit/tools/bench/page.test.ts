import { section, withSection } from '../../../../tools/bench/report/page';

const [head, first, last] = ['# Page\n\n', section('Runs', ['1', '### Later', '2']), section('Runs again', ['3'])];
const page = head + first + last;

describe('a section of the page of measurements', () => {
  it('replaces the one with its heading, including subsections, and no other', () => {
    const next = section('Runs', ['4']);
    expect(withSection(page, next)).toBe(head + next + last);
  });

  it('replaces the last one', () => {
    const next = section('Runs again', ['4']);
    expect(withSection(page, next)).toBe(head + first + next);
  });

  it('is added at the end if the page has none with its heading', () => {
    const next = section('Stacks', ['4']);
    expect(withSection(page, next)).toBe(page + next);
  });
});
