import * as React from 'react';

/*
 * React's development build captures a stack trace for each of the first 10,000 elements in every second. That takes
 * about a tenth of the time of these tests, and only adds detail to a warning, so the count is held at its limit.
 */
const internals = Reflect.get(React, '__CLIENT_INTERNALS_DO_NOT_USE_OR_WARN_USERS_THEY_CANNOT_UPGRADE');
Object.defineProperty(internals, 'recentlyCreatedOwnerStacks', { get: () => 10_000, set: () => {} });
