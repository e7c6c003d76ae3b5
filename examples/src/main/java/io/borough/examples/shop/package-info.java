/**
 * A workflow: orders that reserve stock, are paid over HTTP, and are undone when they lapse. {@link
 * io.borough.examples.shop.ShopServer} adds a page, whose search and board are views and whose live changes are a
 * feed.
 */
package io.borough.examples.shop;
