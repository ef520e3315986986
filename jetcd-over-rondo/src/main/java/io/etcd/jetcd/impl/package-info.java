/** Supertypes of jetcd's public types. Programs do not name them. */
package io.etcd.jetcd.impl;
