// Converts between bytes and the texts that show them. Nothing here changes a byte on its way back.
import { invalid } from '../gateway/api.js';

/** Characters that are invisible, or change how their neighbours are laid out. */
const INVISIBLE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}\u200b\ufeff]/gu;
/** Those, and all others by which two names could look the same. */
const AMBIGUOUS = /[\\\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}]|(?! )\p{Z}/gu;
const ESCAPES = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const HEX_ROW = 16;
/** Deeper levels are not indented further, so that the text stays small. */
const DEEPEST_INDENT = 20;

export function fromBase64(text) {
  return Uint8Array.from(atob(text), character => character.charCodeAt(0));
}

export function toBase64(bytes) {
  return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
}

export function fromText(text) {
  return new TextEncoder().encode(text);
}

/** Returns the text of UTF-8, or null for other bytes. */
export function toText(bytes) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return null;
  }
}

function escaped(character) {
  const digits = character.codePointAt(0).toString(16);
  return ESCAPES[character] ?? (digits.length > 4 ? `\\u{${digits}}` : `\\u${digits.padStart(4, '0')}`);
}

/** Returns a user's text on one line, with its invisible characters written as escapes. */
export function visible(text) {
  return String(text).replace(INVISIBLE, escaped);
}

/** Returns a name so that it can be typed, and so that no other name has the same escapes. */
export function nameText(text) {
  return String(text).replace(AMBIGUOUS, escaped);
}

/** Returns a user's text like `visible`, but keeps line feeds and tabs. */
export function visibleLines(text) {
  return text.replace(INVISIBLE, character => ('\n\t'.includes(character) ? character : escaped(character)));
}

/** Returns bytes as text. A byte that is no part of a character of UTF-8 is written as `\xff`. */
export function readable(bytes, show = text => text) {
  const whole = toText(bytes);
  if (whole !== null) {
    return show(whole);
  }
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const length = bytes[at] >= 0xf0 ? 4 : bytes[at] >= 0xe0 ? 3 : bytes[at] >= 0xc0 ? 2 : 1;
    const character = toText(bytes.subarray(at, at + length));
    text += character === null ? `\\x${toHex([bytes[at]])}` : show(character);
    at += character === null ? 1 : length;
  }
  return text;
}

/** Returns whether a text field shows these bytes, and gives them back, as they are. */
export function isPlainText(bytes) {
  const text = toText(bytes);
  return text !== null && visibleLines(text) === text;
}

export function keyText(bytes) {
  return bytes.length === 0 ? '(empty key)' : readable(bytes, nameText);
}

export function toHex(bytes) {
  return Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');
}

export function fromHex(text) {
  const words = text.split(/\s+/);
  if (!words.every(word => /^([0-9a-f]{2})*$/i.test(word))) {
    throw invalid('hex is pairs of the digits 0 to 9 and a to f, such as 00 ff');
  }
  return Uint8Array.from(words.join('').match(/../g) ?? [], pair => parseInt(pair, 16));
}

/** Returns rows of an offset, sixteen bytes, and their ASCII characters. */
export function hexDump(bytes, offset) {
  const rows = [];
  for (let at = 0; at < bytes.length; at += HEX_ROW) {
    const row = bytes.subarray(at, at + HEX_ROW);
    const ascii = Array.from(row, byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    rows.push(`${(offset + at).toString(16).padStart(8, '0')}  ${toHex(row).padEnd(HEX_ROW * 3)} ${ascii}`);
  }
  return rows.join('\n');
}

/** Returns why a text is not JSON, or null. */
export function jsonProblem(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (problem) {
    return problem.message;
  }
}

/** Indents JSON, or its beginning. It moves the tokens, because parsing would round long numbers. */
export function indented(json) {
  let depth = 0;
  const newLine = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, DEEPEST_INDENT)))}`;
  return json.replace(/"(?:[^"\\]|\\.)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, token => {
    if (token === '{' || token === '[') {
      depth++;
      return token + newLine();
    } else if (token === '}' || token === ']') {
      depth--;
      return newLine() + token;
    }
    return token === ',' ? `,${newLine()}` : token === ':' ? ': ' : token.trim() === '' ? '' : token;
  });
}
