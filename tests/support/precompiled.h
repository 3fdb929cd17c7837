#pragma once
// The headers that a unity build precompiles for the tests.

#include "engine/precompiled.h"
#include "tests/support/catch.h"
