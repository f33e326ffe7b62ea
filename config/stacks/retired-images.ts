/** Warns of tags that earlier versions wrote into projects, and that get no more fixes. */
import { dockerfilePath } from '../../core/docker/build/build-context';
import { page } from '../../core/command-line';
import { withFix } from '../../core/errors';
import type { BuiltEnvironment } from './builds';
import { basesOfImage } from './stack-images';

/** Source: docker-library/official-images, library/. */
const RETIRED: readonly { pattern: RegExp; successor: string; page?: string; note?: string }[] = [
  {
    pattern: /^wordpress:6[\d.]*-php8\.4-apache$/,
    successor: 'wordpress:apache',
    note: 'WordPress 6.9.0 to 6.9.4 can be taken over without a login',
    page: 'stacks.md',
  },
  { pattern: /^nginx:1\.29-alpine$/, successor: 'nginx:stable-alpine' },
  { pattern: /^nginx:1\.28$/, successor: 'nginx:stable' },
  { pattern: /^golang:1\.24-alpine$/, successor: 'golang:1-alpine' },
];

/** @param running images of all services */
export function retiredImageWarnings(images: BuiltEnvironment['images'], running: readonly string[]): string[] {
  const bases = Object.entries(images).flatMap(([name, image]) => {
    const { context, dockerfile, args } = image;
    const file = dockerfilePath(context, dockerfile);
    return basesOfImage(image).flatMap((base) =>
      warningOf(base, `image ${name}: its base`, Object.values(args).includes(base) ? 'its args' : file),
    );
  });
  return [...new Set([...bases, ...running.flatMap((image) => warningOf(image, 'the image', 'the compose file'))])];
}

function warningOf(image: string, subject: string, place: string): string[] {
  const tagged = image.replace(/^(docker\.io\/)?(library\/)?/, '');
  const retired = RETIRED.find(({ pattern }) => pattern.test(tagged));
  if (!retired) return [];
  const note = retired.note === undefined ? '' : `, and ${retired.note}`;
  const more = retired.page === undefined ? '' : `; see ${page(retired.page)}`;
  return [
    withFix(`${subject} ${tagged} gets no more security fixes${note}`, `use ${retired.successor} in ${place}${more}`),
  ];
}
