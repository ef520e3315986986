/** Supertypes of jetcd's public types. Applications should not refer to them directly. */
package io.etcd.jetcd.impl;
