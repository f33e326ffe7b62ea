import * as fc from 'fast-check';
import { interpolate } from '../../../../../core/compose/yaml/interpolate';

const variables = { NAME: 'web', EMPTY: '', N: '3' };
const text = (template: string): string => {
  const { text, errors } = interpolate(template, variables);
  expect(errors).toEqual([]);
  return text;
};

describe('variables in a compose file', () => {
  it.each([
    ['$NAME', 'web'],
    ['${NAME}', 'web'],
    ['a-$NAME-b$NAME', 'a-web-bweb'],
    ['${NAME}_x', 'web_x'],
    ['$EMPTY', ''],
    ['${NONE:-x}', 'x'],
    ['${EMPTY:-x}', 'x'],
    ['${EMPTY-x}', ''],
    ['${NONE-x}', 'x'],
    ['${NAME:-x}', 'web'],
    ['${NAME:+x}', 'x'],
    ['${NONE:+x}', ''],
    ['${EMPTY:+x}', ''],
    ['${EMPTY+x}', 'x'],
    ['${NAME:?must}', 'web'],
    ['${EMPTY?must}', ''],
    ['${NONE:-a:b-c?d}', 'a:b-c?d'],
    ['${NONE:-${NAME}}', 'web'],
    ['${NONE:-a${NONE:-b${N}}c}d', 'ab3cd'],
    ['${NAME:+${N}}', '3'],
    ['${NAME:-${NONE}}', 'web'],
  ])('%s becomes %s', (template, expected) => {
    expect(text(template)).toBe(expected);
  });

  it.each([
    ['$$NAME', '$NAME'],
    ['$${NAME}', '${NAME}'],
    ['$$$NAME', '$web'],
    ['${NONE:-$$5}', '$5'],
    ['100$$', '100$'],
  ])('%s keeps a dollar sign: %s', (template, expected) => {
    expect(text(template)).toBe(expected);
  });

  it.each([
    ['${HASH:-$2y$05$aB3dE5gH7jK9mN1pQ3sT5u}', '$2y$05$aB3dE5gH7jK9mN1pQ3sT5u'],
    ['${HASH-$apr1$x$y.}', '$apr1$x$y.'],
    ['${NONE:-$(date)$}', '$(date)$'],
    ['${NONE:-$NAME$5}', 'web$5'],
  ])('%s has a default with dollar signs, as docker takes it: %s', (template, expected) => {
    expect(interpolate(template, variables)).toMatchObject({ text: expected, errors: [], warnings: [] });
  });

  it('get a suggestion where a default contains a mistyped variable', () => {
    const near = ['a default contains $ followed by an unknown variable; did you mean $EMPTY?'];
    expect(interpolate('${NONE:-$EMTPY/x}', variables)).toMatchObject({ text: '$EMTPY/x', warnings: near });
  });

  it('are warned of where docker has two dollar signs for one', () => {
    const doubled = ['in a default, $$ means one dollar sign here, but two for docker stack deploy; write a single $'];
    expect(interpolate('${PASSWORD:-pa$$word}', variables)).toMatchObject({ text: 'pa$word', warnings: doubled });
    expect(interpolate('${NAME:-pa$$word}$$', variables).warnings).toEqual([]);
  });

  it.each([
    ['$NONE', 'variable NONE has no value; set it, or write ${NONE:-default}'],
    ['${NONE}', 'variable NONE has no value; set it, or write ${NONE:-default}'],
    ['${NONE:?set the tag}', 'variable NONE is required: set the tag'],
    ['${EMPTY:?set it}', 'variable EMPTY is required: set it'],
    ['${NONE?}', 'variable NONE is required: it has no value'],
    ['${NONE:-${OTHER}}', 'variable OTHER has no value; set it, or write ${OTHER:-default}'],
    ['${}', '"${}" is not a variable; write $$ for a dollar sign'],
    ['${1x}', '"${1x}" is not a variable; write $$ for a dollar sign'],
    ['${NAME', '"${NAME" has no closing brace'],
    ['${NAME!x}', '${NAME!x} is not valid: only :-, -, :?, ?, :+ or + can follow the name'],
    ['${NAME:x}', '${NAME:x} is not valid: only :-, -, :?, ?, :+ or + can follow the name'],
  ])('%s is an error', (template, message) => {
    expect(interpolate(template, variables).errors).toEqual([message]);
  });

  it('do not include inherited properties of JavaScript objects', () => {
    expect(interpolate('$constructor', {}).errors).toHaveLength(1);
  });

  it('leave a text without dollar signs alone, and any text whose dollar signs are doubled', async () => {
    await fc.assert(
      fc.property(fc.string(), (any) => {
        expect(interpolate(any.replaceAll('$', '$$$$'), {})).toEqual({
          text: any,
          errors: [],
          warnings: [],
          names: [],
        });
      }),
    );
  });

  it('never hang nor throw, whatever the text', async () => {
    const pieces = fc.constantFrom('$', '{', '}', 'A', ':', '-', '?', '+', '$$', '${A', ' ');
    await fc.assert(
      fc.property(fc.array(pieces), (parts) => typeof interpolate(parts.join(''), { A: 'x' }).text === 'string'),
    );
  });
});

it.each(['$(date)', 'cost: 5$', "'^a$' $1"])('a dollar sign that begins no variable is text: %s', (text) => {
  expect(interpolate(text, {})).toMatchObject({ text, errors: [], warnings: [] });
});
