/** Recognises Pulumi's options that limit a run to some of the resources: `--target` and `--exclude`. */

export function isTargetOption(option: string): boolean {
  return /^(-t|--target)/.test(option);
}

export function isSelectionOption(option: string): boolean {
  return isTargetOption(option) || /^(-x|--exclude)/.test(option);
}
