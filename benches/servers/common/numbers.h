// All numbers in messages and files are `long`, so that their structures have no padding.
#pragma once

#define MIN(left, right) ((left) < (right) ? (left) : (right))
#define MAX(left, right) ((left) > (right) ? (left) : (right))

long random_below(long bound);
