// What the user's credentials open. The gateway decides; the pages only avoid offering what it would refuse.
import { json } from './api.js';

const ROLES = {
  read: ['reader', 'writer'],
  inspect: ['reader', 'writer', 'operator'],
  write: ['writer'],
  call: ['caller'],
  operate: ['operator'],
};

/** The answer of `GET /access`. */
export const access = { open: false, name: null, roles: [], prefixes: null };

export async function identify() {
  Object.assign(access, { name: null, prefixes: null }, await json(['access']));
}

/** Returns why the user lacks a permission, or null. */
export function lack(permission) {
  if (permission === 'erase' || permission === 'settle') {
    return lack('write') ?? lack('operate');
  }
  const roles = ROLES[permission];
  return roles.some(role => access.roles.includes(role)) ? null : `This needs the role ${roles.join(' or ')}.`;
}

/** Returns the prefix with which a list of partitions begins: a token with prefixes must give one of them. */
export function firstPrefix() {
  return access.prefixes?.[0] ?? '';
}
