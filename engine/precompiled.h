#pragma once
// The headers that most sources include. A unity build precompiles them; sources still include what
// they use. Editing a header listed here rebuilds everything.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <thread>
#include <unordered_map>
#include <variant>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "engine/base/error.h"
#include "engine/base/json.h"
#include "engine/io/loop.h"
