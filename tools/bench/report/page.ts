/** The page of measurements, in which each part of the benchmark and the tests of faults have one section. */

/** Returns a section as Markdown, without empty paragraphs. */
export function section(title: string, paragraphs: readonly string[]): string {
  return `${[`## ${title}`, ...paragraphs.filter(Boolean)].join('\n\n')}\n\n`;
}

/** Returns the page with this section in place of the one with the same heading, or else at its end. */
export function withSection(page: string, text: string): string {
  const heading = text.slice(0, text.indexOf('\n') + 1);
  const sections = page.split(/^(?=## )/m);
  const index = sections.findIndex((old) => old.startsWith(heading));
  if (index < 0) return `${page.trimEnd()}\n\n${text}`;
  sections[index] = text;
  return sections.join('');
}
