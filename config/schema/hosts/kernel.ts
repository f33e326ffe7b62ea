import * as z from 'zod';
import { kernelModule, kernelParameter, parameterValue } from '../../../core/hosts/rules';
import { host } from '../../../core/settings/host';
import { about } from '../values';
import { textLike } from './rule';

const { error } = parameterValue;
const value = z.union([z.int(), textLike(parameterValue)], { error });

export const sysctl = z.record(textLike(kernelParameter), value).meta(about(host.inputs.sysctl));

export const kernelModules = z.array(textLike(kernelModule)).meta(about(host.inputs.kernelModules));
