#pragma once
// The headers that a unity build precompiles for the tests.

#include "engine/precompiled_cold.h"
#include "tests/support/catch.h"
