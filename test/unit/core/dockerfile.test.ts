import fc from 'fast-check';
import { basesOf, buildKitFeatures } from '../../../core/docker/dockerfile';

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

it('finds a heredoc whatever follows it', () => {
  const part = fc.oneof(fc.string(), fc.constantFrom('RUN ', '\n', '\\\n', '"', "'", '<<', '#', ' --mount'));
  fc.assert(
    fc.property(fc.array(part), (parts) => buildKitFeatures(`RUN <<EOF\n${parts.join('')}`).includes('a heredoc')),
    { seed: 1, numRuns: 500 },
  );
});

it('has the images of FROM as its bases, but not its own stages', () => {
  const dockerfile =
    'ARG V=1\nFROM node AS node\nFROM --platform=a go:${V} as Build\nFROM build\nFROM scratch\nFROM $UNSET';
  expect(basesOf(dockerfile, { V: '2' })).toEqual(['node', 'go:2']);
});
