/**
 * A saga of messages, tasks and a timer: orders that reserve stock, are paid over HTTP, and lapse. {@link
 * io.borough.examples.shop.ShopServer} adds a page, whose search is a view and whose live changes are a feed.
 */
package io.borough.examples.shop;
