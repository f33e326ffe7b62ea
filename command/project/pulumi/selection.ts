/** Recognises the options with which Pulumi runs on a part of the resources. */

export function isTargetOption(option: string): boolean {
  return /^(-t|--target)/.test(option);
}

export function isSelectionOption(option: string): boolean {
  return isTargetOption(option) || /^(-x|--exclude)/.test(option);
}
