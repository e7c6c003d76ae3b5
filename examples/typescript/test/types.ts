// Is only compiled. Each marked line must be an error, and each other line must not.
import { follow, service } from '../borough.js';
import type { paths } from '../cart.js';
import { patient, probe } from './fixtures.js';

const cart = service<paths>(patient, 'cart/types');
const counter = probe('types');

await cart.add({ product: 'tea', count: 2 });
// @ts-expect-error no such method
await cart.remove('tea');
// @ts-expect-error a field of another type
await cart.add({ product: 'tea', count: true });
// @ts-expect-error a misspelt field
await cart.add({ product: 'tea', cuont: 2 });
// @ts-expect-error no argument
await cart.add();
// @ts-expect-error an argument too many
await cart.content(1);
// @ts-expect-error an argument of another type
await cart.checkOut(17);
// @ts-expect-error the arguments in an array
await cart.checkOut(['order-17']);
// @ts-expect-error no such field in the result
(await cart.content())?.total;
const outcome = await cart.checkOut('order-17');
if (outcome?.type === 'Order') outcome.orderId;
// @ts-expect-error an empty cart has no order
outcome?.orderId;
// @ts-expect-error no thenable
cart.then;

await counter.add(1n, 2);
for await (const value of counter.watch()) true satisfies Same<typeof value, number>;
// @ts-expect-error no stream
for await (const _ of counter.count());
// @ts-expect-error no such overload
await counter.add(1, 2, 3);
// @ts-expect-error null for a primitive
await counter.add(null);
// @ts-expect-error the items of a list as arguments
await counter.list('a', 'b');
// @ts-expect-error a wrong field deep in a recursive record
await counter.tree({ label: 'a', children: [{ label: 'b', children: [{ label: 3 }] }] });
// @ts-expect-error no such variant
await counter.standing({ type: 'Gone' });
// @ts-expect-error a variant without its name
await counter.standing({ cents: 5 });
const standing = await counter.standing({ type: 'Active', cents: 5 });
if (standing?.type === 'Active') true satisfies Same<typeof standing.cents, number>;
// @ts-expect-error a field of another variant
if (standing?.type === 'Trial') standing.cents;

/** Holds only for the very type, so not for `any`. */
type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
type Returns<Name extends keyof typeof counter> = Awaited<ReturnType<(typeof counter)[Name]>>;

true satisfies Same<Returns<'count'>, number | null>;
true satisfies Same<Returns<'reset'>, null>;
true satisfies Same<Returns<'list'>, (string | null)[] | null>;
true satisfies Same<NonNullable<Returns<'watch'>>, AsyncIterableIterator<number>>;
true satisfies Same<NonNullable<Returns<'bytes'>>, AsyncIterableIterator<Uint8Array>>;

const byUrl = service<paths>('/carts/types');
true satisfies Same<typeof byUrl, typeof cart>;
follow(0, () => counter.watch(), value => value, value => true satisfies Same<typeof value, number>);
