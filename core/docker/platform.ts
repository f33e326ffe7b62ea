/** Returns true if two platforms, such as `linux/arm/v7`, are the same. `linux/arm` matches any variant. */
export function isSamePlatform(one: string, other: string): boolean {
  return `${one}/`.startsWith(`${other}/`) || `${other}/`.startsWith(`${one}/`);
}
