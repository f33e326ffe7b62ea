import * as z from 'zod';
import { userName } from '../../../core/hosts/rules';
import { textLike } from './rule';

export const sshKeys = z
  .array(textLike(userName))
  .refine((users) => new Set(users).size === users.length, { error: 'must not have a user twice' })
  .meta({
    description:
      'Users who can log in from every host to every other over SSH, under the same name and without a password. They have to ' +
      'exist on all hosts. Their keys are accepted only from the addresses of nodes. Default: none.',
  });
