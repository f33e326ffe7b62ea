/** Returns true if two platforms, such as `linux/arm/v7`, are the same. One without a variant stands for any. */
export function isSamePlatform(one: string, other: string): boolean {
  return `${one}/`.startsWith(`${other}/`) || `${other}/`.startsWith(`${one}/`);
}
