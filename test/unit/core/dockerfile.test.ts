import * as fc from 'fast-check';
import { buildKitFeatures } from '../../../core/docker/build/dockerfile';
import { basesOf, withImages } from '../../../core/docker/build/dockerfile-images';

it.each([
  ['RUN <<EOF\nmake\nEOF', ['a heredoc']],
  ["run cat <<-'END' >file\nEND", ['a heredoc']],
  ['COPY <<"A" /a\nA', ['a heredoc']],
  ['RUN true && \\\r\n  # why\r\n\r\n  cat 3<< EOF\r\nEOF', ['a heredoc']],
  ['# escape=`\nRUN `\n  --mount=type=cache,target=/c make', ['RUN --mount']],
  ['ONBUILD COPY --from=a --link --chmod=755 a b\nCOPY --link c d', ['COPY --link', 'COPY --chmod']],
  ['# syntax=docker/dockerfile:1\nFROM a\nCOPY --chown=1 --from=b c d', []],
  ['RUN echo "a <<EOF" $((1<<2)) $(( 1 << 2 )) && cat <<<word', []],
  ['# RUN <<EOF\nRUN ["echo", "<<EOF"]\nRUN docker run --mount=a b\nENV A <<B', []],
])('%j needs BuildKit for %j', (dockerfile, features) => {
  expect(buildKitFeatures(dockerfile)).toEqual(features);
});

it('finds a heredoc whatever follows it', async () => {
  const part = fc.oneof(fc.string(), fc.constantFrom('RUN ', '\n', '\\\n', '"', "'", '<<', '#', ' --mount'));
  await fc.assert(
    fc.property(fc.array(part), (parts) => buildKitFeatures(`RUN <<EOF\n${parts.join('')}`).includes('a heredoc')),
    { seed: 1, numRuns: 500 },
  );
});

it('has the images of FROM as its bases, but not its own stages', () => {
  const dockerfile =
    'ARG V=1\nFROM node AS node\nFROM --platform=a go:${V} as Build\nFROM build\nFROM scratch\nFROM $UNSET';
  expect(basesOf(dockerfile, { V: '2' })).toEqual(['node', 'go:2']);
});

describe('the images of a Dockerfile', () => {
  const DOCKERFILE = [
    'ARG OWNER=acme TAG',
    'ARG BASE="${OWNER}/base:${TAG:-1}"',
    'FROM tools AS tools',
    'FROM unused AS test',
    '  from --platform=$BUILDPLATFORM \\',
    '  $BASE as app',
    'RUN --mount=type=bind,from=acme/data,target=/d python <<EOF',
    'from os import path',
    'EOF',
    'COPY --from=tools /a /',
    'COPY --from=0 /b /',
    'COPY --chown=1 --from=acme/assets /c /',
  ].join('\n');

  it('are those of FROM, COPY and mounts, but no stages and no lines of heredocs', () => {
    expect(basesOf(DOCKERFILE)).toEqual(['tools', 'unused', 'acme/base:1', 'acme/data', 'acme/assets']);
  });

  it('are only those that the target needs', () => {
    expect(basesOf(DOCKERFILE, { TAG: '2' }, '')).toEqual(['acme/base:2', 'acme/data', 'acme/assets', 'tools']);
    expect(basesOf(DOCKERFILE, {}, 'test')).toEqual(['unused']);
  });

  it('can be replaced without a change of other lines', () => {
    const lines = withImages(DOCKERFILE, {}, { tools: 't:1', 'acme/base:1': 'b:1', 'acme/data': 'd:1' }).split('\n');
    expect(lines.filter((line, index) => line !== DOCKERFILE.split('\n')[index])).toEqual([
      'FROM t:1 AS tools',
      '\\',
      'from --platform=$BUILDPLATFORM   b:1 as app',
      'RUN --mount=type=bind,from=d:1,target=/d python <<EOF',
    ]);
  });

  it('are all replaced, in any text', async () => {
    const line = fc.oneof(fc.string(), fc.constantFrom(...DOCKERFILE.split('\n')));
    await fc.assert(
      fc.property(fc.array(line), (lines) => {
        const text = lines.join('\n');
        const replaced = withImages(text, {}, Object.fromEntries(basesOf(text).map((image) => [image, 'new:1'])));
        expect(basesOf(replaced).filter((image) => image !== 'new:1')).toEqual([]);
        expect(replaced.split('\n')).toHaveLength(text.split('\n').length);
      }),
      { seed: 1 },
    );
  });
});
